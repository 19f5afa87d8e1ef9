"""Manages an app with the unmodified marathon-python. Arguments: URL, principal, secret, command."""
import sys

from marathon import MarathonApp, MarathonClient, MarathonHttpError, NotFoundError
from marathon.models import MarathonGroup, MarathonHealthCheck

url, principal, secret, command = sys.argv[1:]
client = MarathonClient(url, principal, secret, timeout=120)
events = client.event_stream()
assert next(events).event_type == "event_stream_attached"


def finish(deployment):
    end = next(e for e in events if getattr(e, "id", None) == deployment)
    assert end.event_type == "deployment_success", end


def refusal(call):
    try:
        call()
    except MarathonHttpError as error:
        return error
    raise AssertionError("the request was accepted")


check = MarathonHealthCheck(protocol="HTTP", path="/", interval_seconds=1, delay_seconds=0)
app = MarathonApp(cmd=command, cpus=0.1, mem=32, env={"TEXT": "one"}, health_checks=[check])
assert refusal(lambda: MarathonClient(url).create_app("/py/web", app)).status_code == 401
created = client.create_app("/py/web", app)
finish(created.deployments[0].id)
first = client.list_tasks("/py/web")[0]
assert first.health_check_results[0].alive

finish(client.scale_app("/py/web", delta=1)["deploymentId"])
app = client.get_app("/py/web", embed_task_stats=True, embed_readiness=True)
assert app.tasks_healthy == app.task_stats.total_summary.stats.counts.running == 2
assert first.id in [task.id for task in app.tasks]

app.env["TEXT"] = "two"
update = client.update_app("/py/web", app, minimal=False)
finish(update["deploymentId"])
tasks = client.list_apps(app_id="/py", embed_tasks=True)[0].tasks
assert [task.version for task in tasks] == [update["version"]] * 2
assert client.get_version("/py/web", client.list_versions("/py/web")[-1]).env == {"TEXT": "one"}

finish(client.kill_task("/py/web", tasks[0].id, scale=True)["deploymentId"])
assert [task.id for task in client.kill_tasks("/py/web")] == [tasks[1].id]
finish(client.delete_app("/py/web")["deploymentId"])
assert isinstance(refusal(lambda: client.get_app("/py/web")), NotFoundError)

client.create_group(MarathonGroup(id="big", apps=[MarathonApp(id="app", cmd="true", cpus=1000)]))
assert client.list_deployments()[0].affected_apps == ["/big/app"]
assert client.list_queue()[0].app.id == client.get_group("big").apps[0].id == "/big/app"
finish(client.delete_group("big", force=True)["deploymentId"])
assert client.get_info().leader == client.get_leader()["leader"]
assert client.ping() == b"pong"
