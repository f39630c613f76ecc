"""Phones store unfinished work under the names of a script and a function, so those have to stay."""

import re

from folkmoot.web.static_files import load_scripts

TASKS = {
    "publishBallot": "new_ballot_or_proposal",
    "publishIdeaQuestion": "ideas",
    "publishList": "rota",
    "publishMerge": "agreement",
    "publishPlan": "plan",
    "publishPlanAnswer": "plan",
    "publishProposal": "proposal_changes",
    "publishTalk": "proposal_changes",
    "publishTillEntry": "till",
    "publishVersion": "proposal_changes",
}


def test_every_task_that_a_phone_may_have_stored_can_be_loaded():
    scripts = load_scripts()
    assert set(re.findall(r'"(publish[A-Z]\w+)"', "".join(scripts.values()))) <= set(TASKS)
    for task, script in TASKS.items():
        assert f"export async function {task}(" in scripts[f"{script}.js"]
        assert f'export * from "./{script}.js";' in scripts["form_actions.js"]
