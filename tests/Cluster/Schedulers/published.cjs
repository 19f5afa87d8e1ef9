// A framework as users of the npm package mesos-framework write it: a hundred tasks that stay. It is moved to the next master when its stream ends, by the package's own options.
// Usage: published.cjs MASTER,MASTER FOLDER   (NODE_PATH leads to the package). "kill" on standard input ends the tasks.
const { Scheduler, Mesos } = require("mesos-framework");

const masters = process.argv[2].split(",").map(master => master.split(":"));
const count = 100;
const mesos = Mesos.getMesos();
const scheduler = new Scheduler({
  masterUrl: masters[0][0],
  port: masters[0][1],
  frameworkName: "published",
  // Its default is less than the time between two heartbeats.
  masterConnectionTimeout: 60,
  logging: { path: process.argv[3], fileName: "published.log", level: "error" },
  tasks: {
    sleeper: {
      priority: 1,
      instances: count,
      commandInfo: new mesos.CommandInfo(null, null, true, "exec sleep 1000", null, null),
      resources: { cpus: 0.01, mem: 16, ports: 0, disk: 0 },
    },
  },
});

const seen = {};
const note = (what, task) => {
  (seen[what] ??= new Set()).add(task);
  if (seen[what].size === count) console.log(what, count);
};

let isEnding = false;
const kill = () => scheduler.launchedTasks.forEach(task => scheduler.kill(task.taskId, task.runtimeInfo.agentId));
const toNextMaster = () => {
  masters.push(masters.shift());
  [scheduler.options.masterUrl, scheduler.options.port] = masters[0];
  scheduler.generateRequestTemplate();
};

scheduler.on("ready", () => scheduler.subscribe());
scheduler.on("subscribed", event => {
  console.log("subscribed", event.frameworkId);
  // Kills may be lost with the stream that they belong to.
  if (isEnding) kill();
});
scheduler.on("update", ({ status }) => note(status.reason === "REASON_RECONCILIATION" ? `still ${status.state}` : status.state, status.task_id.value));
scheduler.on("error", error => {
  console.log("error", error.message ?? error);
  if (error.message === "Long-running connection was closed!") toNextMaster();
  // A stream at the living silo ends too, if the framework's grain was still with the one that leaves. The next master is then the one that has left, and the package gives up.
  if (/^There was a problem with the request: .*ECONN/.test(error.message)) {
    toNextMaster();
    scheduler.subscribe();
  }
});
process.stdin.on("data", () => {
  isEnding = true;
  kill();
});
