// A back end with a service token. It acts for an applicant, for an officer, or for nobody when it performs a task.
import { asRead, connect, must } from "./api";

const token = process.env.PORTAL_TOKEN!;
const applicant = (id: string) => connect(token, "applicant:" + encodeURIComponent(id));
const ours = { params: { path: { case: "PP-1234567" } } };

// Pat has signed in to your portal, and applies. With a key, a retry opens no second case.
const input = { subject: "Rear extension", site: "1 High Street", name: "Pat Perks" };
await must(applicant("user-17").POST("/applicant/cases", { body: { district: "borough", procedure: "planning", key: "PP-1234567", input } }));

// Do the task that waits. Run this every few seconds; a case that fails is listed again until its step times out.
const worker = connect(token);
const { cases } = await must(worker.GET("/cases", { params: { query: { task: "registry" } } }));
for (const c of cases) {
  const { values } = await must(worker.GET("/cases/{case}", { params: { path: { case: c.id } } }));
  const body = { event: "found", input: { title_number: await askLandRegistry(String(values.site)) } };
  const { error } = await worker.POST("/cases/{case}/commands", { params: asRead(c), body });
  if (error && error.code !== "stale") console.error(c.number, error.detail); // stale: it timed out, or another worker was faster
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
