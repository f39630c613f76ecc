"""Try random and hostile inputs on all code that reads other people's data: `python -m tests.fuzz`.

    python -m tests.fuzz --inputs 1000000              a million in all, shared by all targets
    python -m tests.fuzz --inputs 5000 --only sync-asked --begin 7
    python -m tests.fuzz --input HEX --only envelope   one input again

It stops at the first fault and prints its input, which belongs in tests/fuzz/corpus/NAME.txt.
"""

import argparse
import json
import logging
import sys
import time
import traceback

from .run import TARGETS, FuzzResult, run, try_one


def main() -> int:
    """Run the fuzzer; return the exit code."""
    parser = argparse.ArgumentParser(prog="python -m tests.fuzz", description="Try inputs that nobody would write.")
    parser.add_argument("--inputs", type=int, default=200_000, help="how many in all")
    parser.add_argument(
        "--begin", type=int, default=int(time.time()), help="which inputs: the same number gives the same ones"
    )
    parser.add_argument("--only", choices=[target.name for target in TARGETS], help="one target alone")
    parser.add_argument("--input", help="one input, in hexadecimal, for --only")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    options = parser.parse_args()
    # Hostile input causes a warning on almost every line; only faults matter here.
    logging.getLogger("folkmoot").setLevel(logging.ERROR)
    logging.getLogger("folkmoot").propagate = False
    chosen = [target for target in TARGETS if options.only in (None, target.name)]
    if options.input is not None:
        print(try_one(chosen[0], bytes.fromhex(options.input)))
        return 0
    shares = sum(target.share for target in chosen)
    results: list[FuzzResult] = []

    def show_progress(result: FuzzResult) -> None:
        if sys.stderr.isatty():
            print(
                f"\r{result.target:14} {result.inputs:9,} inputs, {len(result.outcomes)} outcomes ",
                end="",
                file=sys.stderr,
            )

    for target in chosen:
        start = time.monotonic()
        result = run(target, max(1, options.inputs * target.share // shares), options.begin, show_progress)
        results.append(result)
        seconds = time.monotonic() - start
        if sys.stderr.isatty():
            print("\r", end="", file=sys.stderr)
        print(
            f"{target.name:14} {result.inputs:9,} inputs, {len(result.outcomes):4} outcomes, {seconds:6.1f} s",
            file=sys.stderr,
        )
        if result.error is not None:
            break
    faults = [result for result in results if result.error is not None]
    if options.json:
        print(json.dumps({
            "begin": options.begin,
            "inputs": sum(result.inputs for result in results),
            "targets": [{"name": f.target, "inputs": f.inputs, "outcomes": len(f.outcomes)} for f in results],
            "faults": [{"name": f.target, "input": (f.fault or b"").hex(), "error": repr(f.error)} for f in faults],
        }))  # fmt: skip
    for result in faults:
        assert result.error is not None
        traceback.print_exception(result.error)
        print(f"\nA fault in {result.target}, by this input:\n{(result.fault or b'').hex()}", file=sys.stderr)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
