"""Play a co-op's years with three treasurers, and list the broken laws."""

import argparse
import gc
import sys
from collections import Counter
from collections.abc import Callable
from pathlib import Path

from tests.support.harness.libsodium_cache import cache_libsodium

from .co_op import CoOp
from .first_years import FIRST_HABITS, FirstYear, draw_first_habits
from .history import HABITS, draw_habits, invent_history
from .releases import check_book, run_release, save_book
from .restores import Restores
from .treasurers import TREASURERS
from .year_ends import YearEnd
from .years import Outcome, play_year


def main() -> int:
    parser = argparse.ArgumentParser(prog=f"python -m {__package__}", description=__doc__)
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--years", type=int, default=20)
    parser.add_argument("--treasurers", nargs="+", choices=TREASURERS, default=list(TREASURERS))
    parser.add_argument("--habits", nargs="*", choices=[*HABITS, *FIRST_HABITS], help="by default, the seed decides")
    parser.add_argument("--restores", action="store_true", help="restore the server several times in each year")
    parser.add_argument("--year-ends", action="store_true", help="add counts, transfers and a closing in February")
    parser.add_argument("--first-years", action="store_true", help="play first years, which are closed in January")
    parser.add_argument("--verbose", action="store_true", help="print each step and its output")
    parser.add_argument("--release", metavar="COMMIT", help="play with the program of this commit")
    parser.add_argument("--save", type=Path, metavar="FOLDER", help="save the books for --again or --compare")
    parser.add_argument("--again", type=Path, metavar="FOLDER", help="only import the files of saved books again")
    parser.add_argument("--compare", type=Path, metavar="FOLDER", help="only read the figures of saved books again")
    options = parser.parse_args()
    if options.release:
        return run_release(options.release, [*sys.argv[1:], "--release="])
    gc.freeze()
    with cache_libsodium():
        if options.again:
            return _check_books(options.again, check_book)
        if options.compare:
            from .stored_books import check_figures  # 0.4.0, which also runs this module, lacks what this imports.

            return _check_books(options.compare, check_figures)
        if options.first_years:
            return _play_seeds(options, _play_first_year)
        return _play_seeds(options, _play_year_end) if options.year_ends else _play_years(options)


def _check_books(folder: Path, check: Callable[[Path], dict[str, str]]) -> int:
    files = sorted(folder.glob("*.json"))
    changed = 0
    for file in files:
        if broken := check(file):
            changed += 1
            print(file.name, broken, flush=True)
    print(f"{changed} of {len(files)} books changed")
    return int(changed > 0 or not files)


def _play_years(options: argparse.Namespace) -> int:
    outcomes = {manner: list[Outcome]() for manner in options.treasurers}
    for seed in range(options.first, options.first + options.years):
        history = invent_history(seed, draw_habits(seed) if options.habits is None else options.habits)
        comparisons = {}
        for manner, years in outcomes.items():
            co_op = CoOp(comparisons)
            outcome = play_year(history, manner, co_op, Restores(co_op, seed) if options.restores else None)
            if options.verbose:
                print(*outcome.diary, sep="\n\n")
            years.append(outcome)
            if outcome.broken:
                print(seed, manner, *sorted(history.habits), outcome.broken, flush=True)
            if options.save and not outcome.error:
                save_book(options.save, seed, history, co_op)
    for manner, years in outcomes.items():
        print(f"{manner}: {_summarize(years)}")
    return int(any(year.broken for years in outcomes.values() for year in years))


def _play_year_end(seed: int, options: argparse.Namespace) -> tuple[Outcome, CoOp]:
    from .closings import play_year_end  # As above.

    co_op = CoOp({})
    truth = YearEnd(seed, draw_habits(seed) if options.habits is None else options.habits)
    return play_year_end(truth, co_op), co_op


def _play_first_year(seed: int, options: argparse.Namespace) -> tuple[Outcome, CoOp]:
    from .first_closings import NewCoOp, play_first_year  # As above.

    truth = FirstYear(seed, draw_first_habits(seed) if options.habits is None else options.habits)
    co_op = NewCoOp(truth)
    return play_first_year(truth, co_op), co_op


def _play_seeds(options: argparse.Namespace, play: Callable[[int, argparse.Namespace], tuple[Outcome, CoOp]]) -> int:
    from .stored_books import save_figures  # As above.

    years = []
    for seed in range(options.first, options.first + options.years):
        outcome, co_op = play(seed, options)
        if options.save:
            save_figures(options.save / f"{seed}.json", co_op.export_log())
        years.append(outcome)
        if options.verbose:
            print(*outcome.diary, sep="\n\n")
        if outcome.broken:
            print(seed, outcome.broken, flush=True)
    print(_summarize(years))
    return int(any(year.broken for year in years))


def _summarize(years: list[Outcome]) -> str:
    right = sum(not year.error for year in years)
    questions = sum(year.questions for year in years)
    left_open = sum(year.left_open for year in years)
    broken = dict(Counter(law for year in years for law in year.broken))
    return f"{right} of {len(years)} years right, {questions} questions, {left_open} lines left open, broken: {broken}"


if __name__ == "__main__":
    sys.exit(main())
