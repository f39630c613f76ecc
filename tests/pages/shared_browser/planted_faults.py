"""Faults that the laws have to find. Each changes a script on its way to the browser."""

import re

FAULTS = {
    "no question about the user": (r'warnOnce\(form, "member"\)', "null"),
    "no PIN for a further key": (r"!\(await isShared\(\)\)", "true"),
    "renewal deletes": (r"await lockKey\(device, ?readNewPin\(.*?\)\);", ""),
    "sign-out deletes": (r"=> ?lockKey\(device, ?pin\)", "=> {}"),
    "the server is told first": (r"(await lockSession\(\);\s*await tryEnd)", r"await endHallSession(); \1"),
    "answers outlast sign-out": (r"\(said\|", "("),
    "no question for a PIN": (r"offerPinForm\(pinForm, ?await people\(\)", "offerPinForm(pinForm, []"),
}
"""Name -> a pattern in the scripts, and what replaces it."""


def plant_fault(context, name):
    pattern, replacement = FAULTS[name]

    def serve_changed(route):
        response = route.fetch()
        route.fulfill(response=response, body=re.sub(pattern, replacement, response.text()))

    context.route("**/static/**/*.js", serve_changed)
