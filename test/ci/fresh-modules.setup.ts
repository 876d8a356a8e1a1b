// Evaluates the sources again for each file, since their state may hold times and timers of an earlier file's
// fake clock. Libraries stay loaded.
import { vi } from "vitest";

vi.resetModules();
