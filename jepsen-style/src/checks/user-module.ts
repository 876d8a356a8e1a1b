import { existsSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { isCustomModel, type NondeterministicModel } from "../models/custom-model.ts";
import { InputError } from "./input-error.ts";

/** Whether an argument names a module instead of something built in. */
export function isModulePath(name: string): boolean {
  return /[\\/]|\.[cm]?[jt]s$/.test(name);
}

/** Imports a user's module. Returns its default export or, if it has none, its named exports. */
export async function importUserModule(option: string, path: string): Promise<object> {
  if (!existsSync(path)) throw new InputError(`${option}: ${path} does not exist`);
  try {
    const module = await import(pathToFileURL(path).href);
    return Object(module.default ?? module);
  } catch (cause) {
    throw new InputError(`${option}: cannot load ${path}: ${cause}`, { cause });
  }
}

/** Loads a model, or the model of a workload. */
export async function importModel(path: string): Promise<NondeterministicModel> {
  const module = await importUserModule("--model", path);
  const model = "model" in module ? module.model : module;
  if (isCustomModel(model)) return model;
  throw new InputError(`--model: ${path} must export the functions init and step`);
}
