// The models and checkers, for use with other histories. The suite itself is the command `quorate-jepsen`.
export { explain } from "./checkers/explanation.ts";
export {
  type CheckOptions,
  checkLinearizability,
  type Refutation,
  type SearchProgress,
  type Verdict,
} from "./checkers/linearizability.ts";
export { checkFile, type FileCheckOptions } from "./checks/check-file.ts";
export type { Counterexample, ReportedOperation } from "./checks/counterexample.ts";
export type { Outcomes } from "./checks/evidence.ts";
export { InputError } from "./checks/input-error.ts";
export type { ModelChoice } from "./checks/model-choice.ts";
export type { ModelName } from "./checks/model-names.ts";
export type { CheckRequest, Progress } from "./checks/reading.ts";
export type { CheckReport, Extent, IllegalPartition } from "./checks/report.ts";
export type { ReportedAnomaly } from "./checks/transaction-report.ts";
export type { DialectName } from "./history/dialect.ts";
export type { HistoryEvent } from "./history/event.ts";
export type { Origin } from "./history/origin.ts";
export type { Changes, FunctionOutcomes, OutcomeTotals } from "./history/outcomes.ts";
export type { AttemptOptions, Invocation } from "./library/attempt.ts";
export { check, type RecordedHistory, report } from "./library/check.ts";
export type { CustomWorkload } from "./library/custom-workload.ts";
export { Recorder, type RecorderOptions } from "./library/recorder.ts";
export { type AppendCall, appendModel } from "./models/append.ts";
export { type Balances, type BankCall, bankModel } from "./models/bank.ts";
export { type CounterCall, counterModel } from "./models/counter.ts";
export type {
  CustomModel,
  ModelOperation,
  NondeterministicModel,
  StepResult,
  Transition,
} from "./models/custom-model.ts";
export { type LockCall, lockModel } from "./models/lock.ts";
export type { Machine, Model, Operation, StateGroups } from "./models/model.ts";
export { type Access, type MultiRegisterCall, multiRegisterModel } from "./models/multi-register.ts";
export { type MutexCall, mutexModel } from "./models/mutex.ts";
export { QUEUE_EMPTY, type QueueCall, queueModel } from "./models/queue.ts";
export { REGISTER_INITIAL, type RegisterCall, registerModel, registerModelFrom } from "./models/register.ts";
export { type SemaphoreCall, semaphoreModel } from "./models/semaphore.ts";
export { type SetCall, setModel } from "./models/set.ts";
export type { Isolation } from "./transactions/isolation.ts";
