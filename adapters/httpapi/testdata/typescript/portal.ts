// A back end with a service token. It acts for an applicant, for an officer, or for nobody when it performs a task.
import { asRead, connect, must } from "./api";

const token = process.env.PORTAL_TOKEN!;
const applicant = (id: string) => connect(token, "applicant:" + encodeURIComponent(id));
const ours = { params: { path: { case: "PP-1234567" } } };

// Pat has signed in to your portal, and applies. With a key, a retry opens no second case.
const input = { subject: "Rear extension", site: "1 High Street", name: "Pat Perks" };
await must(applicant("user-17").POST("/applicant/cases", { body: { district: "borough", procedure: "planning", key: "PP-1234567", input } }));

// Lease the tasks that wait, and do them. Run this in a loop, in as many processes as you like.
const worker = connect(token);
const task = "registry";
const { leases } = await must(worker.POST("/tasks/{task}/lease", { params: { path: { task } }, body: { limit: 10, seconds: 60 } }));
for (const { id: lease, case: c } of leases) {
  try {
    const body = { event: "found", input: { title_number: await askLandRegistry(String(c.values.site)) } };
    await must(worker.POST("/cases/{case}/commands", { params: asRead(c), body }));
  } catch {
    await worker.POST("/tasks/{task}/leases/{lease}/fail", { params: { path: { task, lease } }, body: { error: "the look-up failed" } });
  }
}

// Alice takes the case, on your screens.
const alice = connect(token, "alice@ambridge.example");
const claimed = await must(alice.POST("/cases/{case}/commands", { ...ours, body: { event: "claim" } }));
console.log(claimed.entry.message);

// Pat sees how the case stands, but no officer. For anybody else it does not exist.
const seen = await must(applicant("user-17").GET("/applicant/cases/{case}", ours));
console.log(`${seen.key} is ${seen.status}; Pat can ${seen.actions?.map((a) => a.event).join(" or ")}`);
console.log((await applicant("user-18").GET("/applicant/cases/{case}", ours)).error?.code);

async function askLandRegistry(site: string) {
  return site === "1 High Street" ? "BT123456" : "unregistered";
}
