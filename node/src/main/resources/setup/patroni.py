# Runs in the Python of the installed Patroni, whose own code reads its configuration and logs in to its DCS and its API.
# Standard input is a JSON request. The action "view" prints the cluster as JSON, and changes nothing. The action "start"
# waits until the local Patroni runs PostgreSQL, which a paused Patroni does only on request.
import json
import os
import signal
import sys
import time

from patroni.config import Config
from patroni.dcs import get_dcs, slot_name_from_member_name
from patroni.request import PatroniRequest


def fail_after(seconds, message):
    def fail(*_):
        print(message, file=sys.stderr, flush=True)
        os._exit(1)
    signal.signal(signal.SIGALRM, fail)
    signal.alarm(seconds)


def ask(method, url, path, timeout=3):
    try:
        return api.request(method, '/'.join(url.split('/')[:3]) + path, timeout=timeout, retries=0)
    except Exception:
        return None


def status(url):
    response = ask('GET', url or '', '/patroni')
    return json.loads(response.data) if response is not None and response.status == 200 else None


def view():
    fail_after(30, 'its DCS or its API does not answer')
    cluster = get_dcs(dict(config.copy(), patronictl=True)).get_cluster()
    dynamic = cluster.config.data if cluster.config else {}
    config.set_dynamic_configuration(dynamic)
    members = [{'name': each.name, 'slot': slot_name_from_member_name(each.name), 'api': each.api_url, 'tags': each.tags,
                'host': each.conn_kwargs().get('host'), 'port': each.conn_kwargs().get('port'),
                'status': status(each.api_url)} for each in cluster.members]
    json.dump({'settings': config.copy(), 'dynamic': dynamic, 'systemId': cluster.initialize, 'members': members,
               'leader': cluster.leader and cluster.leader.name}, sys.stdout,
              default=lambda value: dict(value) if hasattr(value, 'keys') else str(value))


def start():
    fail_after(180, 'it has not started PostgreSQL within 180 s')
    own = config['restapi']
    url = '%s://%s' % ('https' if own.get('certfile') else 'http', own.get('connect_address') or own['listen'])
    while True:
        now = status(url) or {}
        if now.get('state') == 'running':
            check = ask('GET', url, '/primary' if request['primary'] else '/health')
            if check is not None and check.status == 200:
                return
        elif now.get('state') == 'stopped' and now.get('pause'):
            response = ask('POST', url, '/restart', timeout=180)
            if response is not None and response.status != 200 and b'starting' not in response.data:
                sys.exit('it answers the request to start PostgreSQL with: ' + response.data.decode())
        time.sleep(0.1)


request = json.load(sys.stdin)
os.environ.update(request['environment'])
config = Config(request['configuration'], validator=None)
api = PatroniRequest(config, True)  # Patroni's members do not verify each other's certificates either.
{'view': view, 'start': start}[request['action']]()
sys.stdout.flush()
os._exit(0)  # The client of a DCS may have started threads.
