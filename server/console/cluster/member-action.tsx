import { useState } from "preact/hooks";
import type { Member } from "../api/messages.js";
import { ask } from "../api/request.js";
import { Confirm } from "../parts/dialog.js";

/** What can be done with a member. */
export type MemberAction =
  | { readonly kind: "lead" | "promote" | "remove"; readonly member: Member }
  | { readonly kind: "add" };

interface MemberActionProps {
  readonly action: MemberAction;
  readonly members: readonly Member[];
  readonly done: () => void;
  readonly close: () => void;
}

/** Says what an action on a member will do, and does it. */
export function MemberActionDialog({ action, members, done, close }: MemberActionProps) {
  const call = (name: string, request: object) => async (): Promise<void> => {
    await ask(name, request);
    done();
  };
  if (action.kind === "add") return <AddMember done={done} close={close} />;
  const { name, learner = false } = action.member;
  const voters = members.filter((each) => each.learner !== true);
  const left = voters.length - (learner ? 0 : 1);
  const running = voters.filter((each) => each.status !== undefined && each.name !== name).length;
  const needed = Math.floor(left / 2) + 1;
  switch (action.kind) {
    case "lead":
      return (
        <Confirm
          title={`Let ${name} lead`}
          action="Hand over"
          run={call("Cluster/transferLeadership", { member: name })}
          close={close}
        >
          <p>
            The present leader hands over to <strong>{name}</strong>, once that has all of the log. Requests
            wait for a moment; none is lost, and locks and sessions stay.
          </p>
        </Confirm>
      );
    case "promote":
      return (
        <Confirm
          title={`Give ${name} a vote`}
          action="Promote"
          run={call("Cluster/promoteMember", { member: name })}
          close={close}
        >
          <p>
            <strong>{name}</strong> will count among {voters.length + 1} voters, of which{" "}
            {Math.floor((voters.length + 1) / 2) + 1} must run. It is refused while the node has not caught
            up.
          </p>
        </Confirm>
      );
    case "remove":
      return (
        <Confirm
          title={`Remove ${name}`}
          action="Remove for good"
          isDangerous
          run={call("Cluster/removeMember", { member: name })}
          close={close}
        >
          <p>
            <strong>{name}</strong> leaves the cluster for good: its process ends, and its data directory
            cannot be used again. {left === 1 ? "One voter is" : `${left} voters are`} left, of which {needed}{" "}
            must run, and {running} {running === 1 ? "does" : "do"}.
          </p>
          {running < needed && (
            <p class="banner wrong">That is too few. Bring back or remove those that do not run first.</p>
          )}
        </Confirm>
      );
  }
}

function AddMember({ done, close }: Pick<MemberActionProps, "done" | "close">) {
  const [name, setName] = useState("");
  const [peerAddress, setAddress] = useState("");
  const run = async (): Promise<void> => {
    await ask("Cluster/addMember", { name, peerAddress });
    done();
  };
  return (
    <Confirm title="Add a member" action="Add" run={run} close={close}>
      <p>
        It joins without a vote. Then start a node of this name with <code>--join</code> and the address of
        any member, and promote it once it has caught up.
      </p>
      <label>
        Name
        <input
          value={name}
          required
          placeholder="n4"
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      <label>
        Address for the other nodes
        <input
          value={peerAddress}
          required
          placeholder="10.0.0.4:7401"
          onInput={(event) => setAddress(event.currentTarget.value)}
        />
      </label>
    </Confirm>
  );
}
