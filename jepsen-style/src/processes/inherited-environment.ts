/**
 * Returns the environment without Quorate's variables, so that the user's settings cannot affect the test.
 */
export function inheritedEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("QUORATE_")));
}
