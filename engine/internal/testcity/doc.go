// Package testcity holds the fixtures that the tests of the engine and its features share.
//
// A [City] is a real engine over a real store, with two districts. The district [Ward] runs a permit, and
// consults the district [Police] about it. Most tests start with [VirtualCity], open a case on [Monday],
// move it, and end with [City.CheckAudit]:
//
//	c := VirtualCity(t)
//	id := c.Open("").Case
//	c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
//	c.CheckAudit()
//
// Only external test packages import testcity, and they do so with a dot. A helper belongs here only if the tests
// of several packages need it. To test a procedure of your own, use package enginetest.
package testcity
