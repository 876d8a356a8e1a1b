// Runs these tests with their full number of cases.
import "./web-locks.ci.test.ts";
