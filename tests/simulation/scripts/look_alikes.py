"""Groups of names that resemble each other, but mean different things. A council has only a part of each group."""

TITLES = (
    ("Roof", "Waterproof the cellar", "Roof tiles", "No new roof"),
    ("Motion 1", "Motion 12", "Motion 1.2", "Motion 1 and 2"),
    ("Rent 3", "Rent -3 %", "Rent +3 %", "Rent 30"),
    ("Sell the barn", "Do not sell the barn", "Sell the barn, at last", "barn"),
    ("Ana's $HOME fund", "Ana's fund", 'The "fund"; now', "fund #2"),
    ("Café", "Cafe", "Café 👍", "Café 👎"),
    ("3", "3 days", "13 days", "#3"),
)
PARTS = (("A yurt, or a tent", "yurt,"), ("Ben's yurt. A big one", "Ben's yurt."), ("A yurt #4; why?", "yurt #4;"))
"""Titles, each with a part that fits no other."""
COUNCILS = ("Mill 2", "Mill 21", "Mil", "Millpond", "Old Mill")
MEMBERS = (
    ("Cle", "Cleo", "Cleon", "Cleopatra"),
    ("Andre", "André", "Andrea", "Andreas"),
    ("Ann", "Anna", "Anna-Lena", "Lena"),
)
COMMITTEES = (("Garden", "Garden tools", "Kindergarten", "Roof garden"), ("Fund 1", "Fund 12", "Fund", "Ana's fund"))
OPTIONS = (
    ("2", "3", "2 days", "3 days", "5 days"),
    ("1", "3", "1 week", "3 weeks", "3 days"),
    ("Rent 3", "Rent -3 %", "Rent +3 %", "Rent 30", "Rent"),
    ("Oak", "Oak, old", "Oak bench", "Ash", "Ash's $PATH"),
    ("Andre", "André", "Andrea", "🍕 Pizza", "Pizza"),
    ("50", "€50", "$50", "-€50", "500"),
    ("Rent", "Rent = 2", "Rent = 25", "Fee > 5", "Fee"),
    ("No", "November", "No, thanks", "Nov", "Not now"),
)
HOURS = (
    ("at {}", None),
    ("um {} Uhr", None),
    ("{}:30", None),
    ("0{}:00", 0),
    ("{}am", 0),
    ("{}pm", 12),
    ("at {} in the evening", 12),
)
"""Ways to write an hour from 5 to 9, each with the hours that it adds. None if it has two readings."""
