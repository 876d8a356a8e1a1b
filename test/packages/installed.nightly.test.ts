// Runs these tests with the examples of every release.
import "./installed.ci.test.ts";
