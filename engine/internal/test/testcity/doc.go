// Package testcity provides shared fixtures for the tests of the engine and of its feature packages, such as audit,
// backup and report.
//
// A [City] is a real engine on a real store, usually with two districts. The district [Ward] runs the procedure
// "permit", and can ask the district [Police] for an opinion. Most tests start with [VirtualCity], open a case on
// [Monday], send it some events, and end with [City.CheckAudit]:
//
//	c := VirtualCity(t)
//	id := c.Open("").Case
//	c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
//	c.CheckAudit()
//
// Only external test packages import testcity, usually with a dot import. Add a helper here only if the tests of
// several packages need it. To test a procedure of your own, use package enginetest.
package testcity
