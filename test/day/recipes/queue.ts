import type { RecipeContext } from "../recipe-context.ts";

export async function send({ quorate, name, worked }: RecipeContext): Promise<void> {
  const mail = `to ${name} at ${performance.now()}`;
  await quorate.queue("/queues/mail").send(mail);
  worked({ promised: mail });
}

export async function consume({ quorate, signal, worked }: RecipeContext): Promise<void> {
  await quorate.queue("/queues/mail").consume(
    async (_, message) => {
      await quorate.put("/mail/last", message.text(), { fence: message });
      const mail = message.text();
      worked({ part: "anybody", kept: mail, once: `${mail}, attempt ${message.attempt}` });
    },
    { signal },
  );
}
