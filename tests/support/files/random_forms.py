"""Random exports of a form with tick boxes, each with its true totals."""

import csv
import io
from collections import Counter
from collections.abc import Sequence
from random import Random

PLAIN_OPTIONS = ("Lake", "Hills", "City", "Zoo", "Old mill", "Beach")
COMMA_OPTIONS = (
    ("Saturday, 9 January", "Sunday, 10 January", "Saturday, 16 January", "Sunday, 17 January", "Later", "Online"),
    ("Lee, Ann", "Lee, Bo", "Ray, Ann", "Ray, Cy", "Fox, Di", "Orr, Ed"),
    ("Trout, grilled", "Trout, smoked", "Soup", "Rice", "Bread, cheese, figs", "Pie (nuts, figs)"),
    ("Yes", "Yes, but later", "No", "No, never", "Pizza", "Pizza, vegan"),
    ("Fri, Early", "Fri, Late", "Sat, Early", "Sat, Late", "Sun, Early", "Sun, Late"),
    ("Roof €1,000", "Roof €2,500", "Rice 1,5 kg", "Paris, Texas", "Lake", "May 9, 2027"),
)
REMARKS = ("No, thanks", "No, all good", "No", "Thanks", "Thanks, all", "I can drive, if needed", "Bring tea; cups too")


def build_form(rng: Random, pool: Sequence[str], several: float) -> tuple[str, Counter[str]]:
    """Return a CSV file with 4 to 6 options, 12 to 30 voters and their remarks, and the ticks of each option.

    several: the chance that a voter ticks more than one box.
    """
    options = rng.sample(pool, rng.randint(4, 6))
    popularity = [rng.uniform(0.2, 1) for _ in options]
    totals: Counter[str] = Counter()
    file = io.StringIO()
    writer = csv.writer(file, lineterminator="\n")
    writer.writerow(["Timestamp", "What suits you?", rng.choice(["Anything else?", "Any remarks?", "Tell us more"])])
    for minute in range(rng.randint(12, 30)):
        count = rng.randint(2, 3) if rng.random() < several else 1
        ticked: set[str] = set()
        while len(ticked) < count:
            ticked.update(rng.choices(options, popularity))
        totals.update(ticked)
        remark = rng.choice(REMARKS) if rng.random() < 0.25 else ""
        writer.writerow([f"2026/11/03 18:{minute:02}:00", ", ".join(sorted(ticked, key=options.index)), remark])
    return file.getvalue(), totals
