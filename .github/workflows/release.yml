name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  publish:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    environment: release
    permissions:
      contents: read
      id-token: write # npm's trusted publishing and provenance statement
      packages: write # the image
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - name: Build, before any step has the token
        run: node scripts/prepare.mjs
      - name: Build and test the image, before anything is published
        run: .ci/image "ghcr.io/$GITHUB_REPOSITORY"
      - name: Publish the packages
        env:
          # Only for the first release of a package. npm prefers trusted publishing where it is set up.
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: npm run release -- --publish --tag "$GITHUB_REF_NAME" --repository "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Publish the image
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          .ci/image "ghcr.io/$GITHUB_REPOSITORY" --push
