// Runs these tests with their full number of cases.
import "./soundness.ci.test.ts";
import "./specialised.ci.test.ts";
