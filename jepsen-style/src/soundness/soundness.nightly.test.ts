// Runs these tests with their full number of cases.
import "./soundness.ci.test.js";
import "./specialised.ci.test.js";
