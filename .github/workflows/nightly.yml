name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      # The same environment as in ci.yml.
      image: node:26-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/tools
      - run: .ci/nightly tests --require-tools --except image

  nightly:
    name: ${{ matrix.job }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        job: [seeds, mutations, etcd, upgrades, pairings, installs, containers, kubernetes]
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrades and pairings build released versions from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - if: matrix.job == 'kubernetes'
        uses: helm/kind-action@v1
        with:
          install_only: true
          # test/kubernetes/kind.yaml patches the kubeadm configuration in the form that this version writes.
          version: v0.30.0
      - if: matrix.job == 'kubernetes'
        uses: azure/setup-helm@v4
      - if: matrix.job == 'etcd'
        name: Install the version of etcd that Quorate is compared with
        env:
          ETCD: v3.5.30
        run: |
          curl --fail --silent --show-error --location \
            "https://github.com/etcd-io/etcd/releases/download/$ETCD/etcd-$ETCD-linux-amd64.tar.gz" | tar -xz -C "$RUNNER_TEMP"
          echo "$RUNNER_TEMP/etcd-$ETCD-linux-amd64" >> "$GITHUB_PATH"
      - run: .ci/nightly ${{ matrix.job }}
