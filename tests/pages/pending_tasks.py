"""Keep Playwright's unfinished tasks from the garbage collector.

A request that a test holds back leaves a task pending for ever. Collecting it runs its clean-up, which raises in a
thread without Playwright's event loop, and so fails whichever test runs then.
"""

import asyncio


def keep_pending_tasks() -> None:
    """Keep each new task of this thread's event loop until it is done. Playwright cancels the rest when it stops."""
    pending = set()

    def create_task(loop, coroutine, **options):
        task = asyncio.Task(coroutine, loop=loop, **options)
        pending.add(task)
        task.add_done_callback(pending.discard)
        return task

    asyncio.get_running_loop().set_task_factory(create_task)
