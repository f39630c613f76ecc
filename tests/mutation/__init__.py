"""Remove one check at a time from the files that docs/audit.md names, and see whether a test fails: `make mutants`.

mutants.py   finds the checks, and compiles a switch into each
runner.py    runs the tests in forked processes: first without a mutant, then with each
results.py   saves the results, so that a run can be resumed, and sums them up
"""
