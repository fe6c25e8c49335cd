"""Runs the named topics with unittest, and prints the time of each test."""

import sys
import time
import unittest


class TimedResult(unittest.TextTestResult):
    def startTest(self, test):
        self.started, self.faults = time.monotonic(), len(self.failures) + len(self.errors)
        super().startTest(test)

    def stopTest(self, test):
        verdict = "ok" if self.faults == len(self.failures) + len(self.errors) else "FAIL"
        if any(test is skipped for skipped, _ in self.skipped):
            verdict = "skip"
        print(f"{verdict:4} {time.monotonic() - self.started:5.1f} s  {test.id()}", flush=True)
        if not self.failfast:  # The summary may be far off.
            for _, trace in (entry for entry in self.failures + self.errors if entry[0] is test):
                print(trace, flush=True)
        super().stopTest(test)


# A failure waits for its deadline, so more of them would take long and show little.
runner = unittest.TextTestRunner(
    sys.stdout, verbosity=0, resultclass=TimedResult, failfast="--keep-going" not in sys.argv
)
tests = unittest.defaultTestLoader.loadTestsFromNames([name for name in sys.argv[1:] if name != "--keep-going"])
result = runner.run(tests)
sys.exit(0 if result.wasSuccessful() and result.testsRun else 1)
