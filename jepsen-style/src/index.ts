// The models and checkers, for use with other histories. The suite itself is the command `quorate-jepsen`.
export { explain } from "./checkers/explanation.js";
export {
  type CheckOptions,
  checkLinearizability,
  type Refutation,
  type SearchProgress,
  type Verdict,
} from "./checkers/linearizability.js";
export { checkFile, type FileCheckOptions } from "./checks/check-file.js";
export type { Counterexample, ReportedOperation } from "./checks/counterexample.js";
export type { Outcomes } from "./checks/evidence.js";
export { InputError } from "./checks/input-error.js";
export type { ModelChoice } from "./checks/model-choice.js";
export type { ModelName } from "./checks/model-names.js";
export type { CheckRequest, Progress } from "./checks/reading.js";
export type { CheckReport, Extent, IllegalPartition } from "./checks/report.js";
export type { ReportedAnomaly } from "./checks/transaction-report.js";
export type { DialectName } from "./history/dialect.js";
export type { HistoryEvent } from "./history/event.js";
export type { Origin } from "./history/origin.js";
export type { Changes, FunctionOutcomes, OutcomeTotals } from "./history/outcomes.js";
export type { AttemptOptions, Invocation } from "./library/attempt.js";
export { check, type RecordedHistory, report } from "./library/check.js";
export type { CustomWorkload } from "./library/custom-workload.js";
export { Recorder, type RecorderOptions } from "./library/recorder.js";
export { type AppendCall, appendModel } from "./models/append.js";
export { type Balances, type BankCall, bankModel } from "./models/bank.js";
export { type CounterCall, counterModel } from "./models/counter.js";
export type {
  CustomModel,
  ModelOperation,
  NondeterministicModel,
  StepResult,
  Transition,
} from "./models/custom-model.js";
export { type LockCall, lockModel } from "./models/lock.js";
export type { Machine, Model, Operation, StateGroups } from "./models/model.js";
export { type Access, type MultiRegisterCall, multiRegisterModel } from "./models/multi-register.js";
export { type MutexCall, mutexModel } from "./models/mutex.js";
export { QUEUE_EMPTY, type QueueCall, queueModel } from "./models/queue.js";
export { REGISTER_INITIAL, type RegisterCall, registerModel, registerModelFrom } from "./models/register.js";
export { type SemaphoreCall, semaphoreModel } from "./models/semaphore.js";
export { type SetCall, setModel } from "./models/set.js";
export type { Isolation } from "./transactions/isolation.js";
