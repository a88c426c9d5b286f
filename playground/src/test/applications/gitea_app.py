"""Runs Gitea and creates an organization for each item. ScriptedApplication describes the input and output."""

import json
import os
import pathlib
import socket
import subprocess
import sys
import time
import urllib.request

with socket.create_server(("127.0.0.1", 0)) as free:
    port = free.getsockname()[1]
pathlib.Path("app.ini").write_text(f"""
WORK_PATH = {os.getcwd()}
[database]
DB_TYPE = postgres
HOST = {os.environ["HOST"]}:{os.environ["PORT"]}
NAME = {os.environ["DATABASE"]}
USER = app
PASSWD = {os.environ["PGPASSWORD"]}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
DISABLE_SSH = true
OFFLINE_MODE = true
[security]
INSTALL_LOCK = true
[api]
MAX_RESPONSE_ITEMS = 10000
[cron.update_checker]
ENABLED = false
""")
gitea = ["gitea", "--work-path", os.getcwd(), "--config", "app.ini"]
http = urllib.request.build_opener(urllib.request.ProxyHandler({}))
token = pathlib.Path("token")


def run(*arguments):
    result = subprocess.run(gitea + list(arguments), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if result.returncode != 0:
        print("error", " ".join(result.stdout.split())[-500:], flush=True)
        sys.exit(1)
    return result.stdout


def request(path, body=None):
    headers = {"Authorization": "token " + token.read_text(), "Content-Type": "application/json"}
    data = body and json.dumps(body).encode()
    with http.open(urllib.request.Request(f"http://127.0.0.1:{port}/api/v1/{path}", data, headers), timeout=60) as response:
        return json.load(response)


def is_listening():
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


if not token.exists():
    run("migrate")
    output = run("admin", "user", "create", "--admin", "--username=tester", "--email=tester@example.com", "--random-password", "--must-change-password=false", "--access-token")
    token.write_text(output.split("Access token was successfully created...")[1].split()[0])

server = subprocess.Popen(gitea + ["web"], stdin=subprocess.DEVNULL, stdout=sys.stderr)
try:
    while server.poll() is None and not is_listening():
        time.sleep(0.2)
    print("ok" if server.poll() is None else "error gitea web has exited", flush=True)
    for line in sys.stdin:
        try:
            if line.strip() != "list":
                request("orgs", {"username": "item" + line.strip()})
            print("ok", *(org["username"].removeprefix("item") for org in request("orgs?limit=10000")), flush=True)
        except OSError as error:
            print("error", error, flush=True)
finally:
    server.kill()
