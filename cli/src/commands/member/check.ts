import { setTimeout as sleep } from "node:timers/promises";
import { parseDurationMs } from "../../arguments/duration.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { resolveConnection } from "../../client/reserved.ts";
import { NODE_STATUS_TIMEOUT_MS } from "../../cluster/node-statuses.ts";
import { Surveyor } from "../../cluster/survey.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { type Departure, findMember, obstaclesTo } from "./departure.ts";

/** Milliseconds between two samples, in which healthy followers apply what was committed at the first. */
const SAMPLE_INTERVAL_MS = 500;

/** `quorate member check`: whether a member can be stopped, or lose its data, without harm. */
export const memberCheck = defineCommand({
  name: "member check",
  summary: "Check whether a member can be stopped, or its data deleted, without losing the quorum",
  details:
    "Exits with 0 if the other voters are a majority that is ready and has every committed write; otherwise it says why not, and exits with 1. It exits with 2 if the cluster has no such member. To delete the data of a ready voter, every other member must be ready too. The command changes nothing and reserves nothing, so act on one member at a time. One reachable node is enough. To repair a cluster that has no quorum, leave it out.",
  positionals: {
    member: { describe: "The member's name or ID; without it, any one member", completes: "member" },
  },
  options: {
    for: {
      type: "string",
      choices: ["stop", "delete"],
      default: "stop",
      describe: "What you are about to do: stop its node, or delete its data directory or volume",
    },
    wait: { type: "string", value: "DURATION", default: "2s", describe: "How long to keep checking" },
    voters: { type: "string", value: "N", describe: "Also require exactly this number of voters" },
  },
  examples: [
    ["quorate member check n2", "Check before you restart n2"],
    ["quorate member check n2 --for delete --wait 5m", "Wait until the volume of n2 can be deleted"],
  ],
  async run(argv, { options, output, terminal, exitWith }) {
    const kind = argv.for === "delete" ? "delete" : "stop";
    const departure: Departure = { member: argv.member, kind, voters: wholeNumber("voters", argv.voters, 1) };
    const deadlineMs = performance.now() + parseDurationMs("wait", argv.wait);
    await using surveyor = await Surveyor.open(await resolveConnection(options));
    // A survey hides why the member list is unavailable, and waiting would not supply a token.
    const members = await surveyor.client
      .members({ timeoutMs: NODE_STATUS_TIMEOUT_MS })
      .catch((error: unknown) => {
        if (hasCode(error, "UNAUTHENTICATED")) throw error;
        return [];
      });
    if (argv.member !== undefined && members.length > 0 && findMember(members, argv.member) === undefined) {
      const names = members.map(({ name }) => name).join(", ");
      throw new CommandFailure(
        exitCode.usage,
        `there is no member "${argv.member}"; the members are ${names}`,
      );
    }
    let earlier = await surveyor.poll({ detailed: false });
    let obstacles: string[] = [];
    for (;;) {
      await sleep(SAMPLE_INTERVAL_MS);
      const [now, reported] = [await surveyor.poll({ detailed: false }), obstacles.join("; ")];
      obstacles = obstaclesTo(departure, earlier, now);
      if (obstacles.length === 0 || performance.now() >= deadlineMs) break;
      if (obstacles.join("; ") !== reported) terminal.error(`quorate: waiting: ${obstacles.join("; ")}`);
      earlier = now;
    }
    const safe = obstacles.length === 0;
    const member = argv.member ?? (safe ? "any one member" : "a member");
    const subject = kind === "stop" ? member : `the data of ${member}`;
    const verdict = `${subject} ${safe ? "can" : "cannot"} be ${kind === "stop" ? "stopped" : "deleted"} now`;
    output.document(
      { member: argv.member ?? null, for: kind, safe, obstacles },
      () => `${[verdict, ...obstacles].join("\n  ")}\n`,
    );
    if (!safe) exitWith(exitCode.failed);
  },
});
