import type { CommandGroup } from "../../command.ts";
import { serviceList } from "./list.ts";
import { servicePick } from "./pick.ts";
import { serviceRegister } from "./register.ts";
import { serviceWatch } from "./watch.ts";

/** `quorate service …`: registers and discovers service instances. */
export const service: CommandGroup = {
  name: "service",
  summary: "Register instances of a service, and find them",
  commands: [serviceRegister, serviceList, servicePick, serviceWatch],
  examples: [
    ["quorate service ls /services/orders", "List the instances"],
    ["curl http://$(quorate service pick /services/orders)/", "Pick a healthy instance"],
    ["quorate service watch /services/orders -- ./write-haproxy-config.sh", "Run a command for each change"],
  ],
};
