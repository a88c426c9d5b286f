"""Drives asyncpg, which turns jit off to look up an enum type. ScriptedApplication describes the input and output."""

import asyncio
import os
import sys

import asyncpg

SCHEMA = """
do $$ begin create type state as enum ('new'); exception when duplicate_object then end $$;
create table if not exists item (item int, states state[])
"""


async def answer(request):
    connection = await asyncpg.connect(os.environ["LIBPQ_URL"])
    try:
        if request == "start":
            await connection.execute(SCHEMA)
        elif request != "list":
            await connection.execute("insert into item values ($1, $2)", int(request), ["new"])
        return [row["item"] for row in await connection.fetch("select * from item")]
    finally:
        connection.terminate()


def serve(request):
    try:
        print("ok", *asyncio.run(answer(request)), flush=True)
    except (asyncpg.PostgresError, asyncpg.InterfaceError, OSError) as error:
        print("error", repr(error), flush=True)


serve("start")
for line in sys.stdin:
    serve(line.strip())
