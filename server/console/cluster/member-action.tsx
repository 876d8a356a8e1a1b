import { useState } from "preact/hooks";
import type { Member } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { Confirm } from "../parts/dialog.tsx";
import { TextField } from "../parts/text-field.tsx";

/** An administrative action on a member. */
export type MemberAction =
  | { readonly kind: "lead" | "promote" | "remove" | "replace"; readonly member: Member }
  | { readonly kind: "add" };

interface MemberActionProps {
  readonly action: MemberAction;
  readonly members: readonly Member[];
  readonly done: () => void;
  readonly close: () => void;
}

/** The confirmation dialog for an action on a member. */
export function MemberActionDialog({ action, members, done, close }: MemberActionProps) {
  const request = (name: string, body: object) => async (): Promise<void> => {
    await call(name, body);
    done();
  };
  if (action.kind === "add") return <AddMember done={done} close={close} />;
  const { name, learner = false } = action.member;
  const voters = members.filter((each) => each.learner !== true);
  const left = voters.length - (learner ? 0 : 1);
  const running = voters.filter((each) => each.status !== undefined && each.name !== name).length;
  const unknown = voters.filter((each) => each.isUnknown === true && each.name !== name).length;
  const needed = Math.floor(left / 2) + 1;
  switch (action.kind) {
    case "lead":
      return (
        <Confirm
          title={`Transfer leadership to ${name}`}
          result={`Transferred the leadership to ${name}.`}
          action="Transfer"
          run={request("Cluster/transferLeadership", { member: name })}
          close={close}
        >
          <p>
            <strong>{name}</strong> becomes the leader once it has the whole log. Requests are delayed
            briefly, but none is lost. Locks and sessions are not affected.
          </p>
        </Confirm>
      );
    case "promote":
      return (
        <Confirm
          title={`Promote ${name} to voter`}
          result={`Promoted ${name}.`}
          action="Promote"
          run={request("Cluster/promoteMember", { member: name })}
          close={close}
        >
          <p>
            <strong>{name}</strong> becomes one of {voters.length + 1} voters, with a quorum of{" "}
            {Math.floor((voters.length + 1) / 2) + 1}. The promotion fails if the node has not caught up.
          </p>
        </Confirm>
      );
    case "replace":
      return (
        <Confirm
          title={`Replace ${name}`}
          result={`Replaced ${name}. Start its node with an empty directory.`}
          action="Replace"
          isDangerous
          run={request("Cluster/replaceMember", { member: name })}
          close={close}
        >
          <p>
            Use this if <strong>{name}</strong> has lost its data. A learner with the same name and address
            takes its place, and the old data directory cannot be used again. Start the node with an empty
            directory and <code>--join</code>, and promote it once it has caught up.
          </p>
        </Confirm>
      );
    case "remove":
      return (
        <Confirm
          title={`Remove ${name}`}
          result={`Removed ${name}.`}
          action="Remove permanently"
          isDangerous
          run={request("Cluster/removeMember", { member: name })}
          close={close}
        >
          <p>
            <strong>{name}</strong> is removed permanently: its process exits, and its data directory cannot
            be used again. Remaining voters: {left}. Quorum: {needed}. Reachable: {running}
            {unknown > 0 && `. Status unknown: ${unknown}`}.
          </p>
          {running + unknown < needed && (
            <p class="banner wrong">
              The cluster would lose its quorum. Restart or remove the unreachable members first.
            </p>
          )}
        </Confirm>
      );
  }
}

function AddMember({ done, close }: Pick<MemberActionProps, "done" | "close">) {
  const [name, setName] = useState("");
  const [peerAddress, setAddress] = useState("");
  const run = async (): Promise<void> => {
    await call("Cluster/addMember", { name, peerAddress });
    done();
  };
  return (
    <Confirm
      title="Add member"
      result={`Added ${name}. Start its node.`}
      action="Add"
      run={run}
      close={close}
    >
      <p>
        The member is added as a learner. Start a node with this name, and with <code>--join</code> set to the
        address of any member. Promote it once it has caught up.
      </p>
      <TextField label="Name" value={name} placeholder="n4" change={setName} />
      <TextField label="Peer address" value={peerAddress} placeholder="10.0.0.4:7401" change={setAddress} />
    </Confirm>
  );
}
