// Runs these tests with their full number of cases.
import "./transfers.ci.test.ts";
