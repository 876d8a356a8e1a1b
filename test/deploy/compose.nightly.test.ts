// Follows deploy/README.md and the changelog on real containers.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { blockWith, ComposeProject, CURRENT_IMAGE, hasCompose, PREVIOUS_IMAGE } from "./compose-project.ts";
import { deployed } from "./program.ts";

const PREVIOUS_COMMIT = "4e615bb5";
const files = ["compose.yaml", "deploy/container/compose.secure.yaml"];
const current = (file) => readFileSync(deployed(`../${file}`), "utf8");
const previous = (file) => execFileSync("git", ["show", `${PREVIOUS_COMMIT}:${file}`], { encoding: "utf8" });

/** Steps 1 to 3 of "Adding and removing containers". */
function withFiveNodes(text) {
  const [q3] = /^ {2}q3:\n(?: {4}.*\n)+/m.exec(text);
  const copies = [4, 5].map((n) => q3.replaceAll("q3", `q${n}`).replaceAll(":742", `:74${n - 1}`));
  return text
    .replace(q3, () => q3 + copies.join(""))
    .replace(/^ {2}QUORATE_ENDPOINTS: .*/m, "$&,q4:7400,q5:7400")
    .replace(/^ {2}QUORATE_INITIAL_CLUSTER: .*/m, "$&\n  QUORATE_ADDED_MEMBERS: q4=q4:7401,q5=q5:7401")
    .replace(/^volumes:\n/m, "$&  q4:\n  q5:\n");
}

/** Starts an application of the previous release that holds a lock, with the credentials in a folder. */
async function holdLock(project, credentials) {
  await project.run(`docker run --detach --init --name ${project.name}-app --network ${project.name}_default \
    --volume "$PWD/${credentials}:/credentials:ro" --env QUORATE_TOKEN_FILE=/credentials/token ${PREVIOUS_IMAGE} \
    lock /locks/orders/all --endpoints q1,q2,q3 --tls-ca /credentials/ca.crt -- sh -c 'echo holding; sleep 3600'`);
  const log = () => project.run(`docker logs ${project.name}-app 2>&1`);
  await eventually(async () => (await log()).includes("holding"), "the lock");
  return async () =>
    (await project.run(`docker inspect --format '{{.State.Running}}' ${project.name}-app`)).trim() === "true";
}

const imagesOf = async (project) =>
  (await project.run("docker inspect --format '{{.Image}}' $(docker compose ps --quiet)")).trim().split("\n");
const nodesOf = async (project) => JSON.parse(await project.run("quorate status --wait 1m -o json")).nodes;

async function upgrade(project) {
  const before = await imagesOf(project);
  project.built = CURRENT_IMAGE;
  await project.run(`${blockWith("--no-deps")} quorate member check --wait 1m`);
  expect((await imagesOf(project)).map((image) => before.includes(image))).toEqual(before.map(() => false));
}

describe.runIf(hasCompose())("a secure cluster under Compose", () => {
  it("grows and is upgraded while an application holds a lock, and is restored after losing every volume", async () => {
    await using project = await ComposeProject.create();
    for (const file of files) project.write(file, current(file));
    await project.run(blockWith("quorate init q1="));
    await project.run("quorate credentials shop /orders /locks/orders; quorate put /orders/1 paid");
    const isHeld = await holdLock(project, "private/shop-credentials");

    for (const file of files) project.write(file, withFiveNodes(current(file)));
    await project.run("quorate init q4=q4 q5=q5 --add");
    await project.run(blockWith("for node in q4 q5"));
    await project.run("echo QUORATE_INITIAL_CLUSTER_STATE=existing >>.env");
    await upgrade(project);
    expect((await nodesOf(project)).map(({ problem }) => problem)).toEqual(Array(5).fill(null));
    // This container knows the others only through its own node.
    const inQ1 =
      "docker compose exec -T --env QUORATE_ENDPOINTS=q1 --env QUORATE_TOKEN_FILE=/etc/quorate/root-token q1";
    await project.run(`${inQ1} quorate member check q1 --voters 5 --wait 1m`);
    const { nodes, findings } = JSON.parse(await project.run(`${inQ1} quorate doctor -o json || true`));
    expect([nodes.length, findings.filter(({ check }) => check === "reachable")]).toEqual([5, []]);
    expect(await project.run("quorate audit /orders/1")).toContain("root");
    expect(await isHeld()).toBe(true);

    // The load has more than doubled the keys, which causes a backup.
    await project.run("for i in $(seq 100); do echo put /orders/$i paid; done | quorate shell");
    const newest =
      "docker compose run --rm -T --entrypoint sh quorate -c 'cat $(ls -t backups/*.quorate | head -1)'";
    await eventually(
      async () =>
        JSON.parse(
          await project.run(`${newest} >nightly.quorate; quorate backup verify - -o json <nightly.quorate`),
        ).keys > 100,
      "a scheduled backup with all keys",
    );
    expect(await isHeld()).toBe(true);
    await project.run(`docker rm --force ${project.name}-app`);

    await project.run(`${blockWith("down --volumes").trim()} || exit\n${blockWith("for node in q4 q5")}`);
    expect(await nodesOf(project)).toHaveLength(5);
    const asShop = "docker compose run --rm -T --env QUORATE_TOKEN_FILE=shop-credentials/token quorate";
    expect(await project.run(`${asShop} get /orders/100`)).toBe("paid");
    expect(await project.run(`${asShop} auth whoami`)).toContain("shop");
    await project.run(`docker compose exec -T q1 healthcheck`);
  });

  it("keeps its volumes, certificates and tokens when it comes from the previous release's files", async () => {
    await using project = await ComposeProject.create();
    for (const file of files) project.write(file, previous(file));
    await project.run(`
      old() { docker run --rm --user 0 --volume "$PWD:/project" --workdir /project --entrypoint bash ${PREVIOUS_IMAGE} -ec "$1"; }
      old 'quorate cert init; for node in q1 q2 q3; do quorate cert node $node --machine certs/$node; done
        echo ${"a".repeat(64)} | tee certs/q{1,2,3}/root-token >certs/root-token
        mkdir certs/app; cp certs/ca.crt certs/app; cp certs/root-token certs/app/token; chown -R 1000 certs/q? certs/app'
      echo COMPOSE_FILE=${files.join(":")} >>.env
      docker compose build && docker compose up --detach
      docker compose exec -T --env QUORATE_TOKEN_FILE=/certs/root-token q1 quorate put /kept yes --timeout 1m`);
    const isHeld = await holdLock(project, "certs/app");

    for (const file of files) project.write(file, current(file));
    project.built = CURRENT_IMAGE;
    await project.run(blockWith("/certs/root-token", "../CHANGELOG.md"));
    await upgrade(project);
    expect(await project.run("quorate get /kept")).toBe("yes");
    expect(await isHeld()).toBe(true);

    await project.run("docker compose --file compose.yaml up --detach --no-deps q3");
    const refusal = async () =>
      (await project.run("docker compose logs q3")).includes("has been served with TLS");
    await eventually(refusal, "q3 to refuse to start without TLS");
  });
});
