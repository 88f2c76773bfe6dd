// Package city simulates the daily work of some districts: people file cases,
// officers take them on, work, go on leave and are replaced, offices ask each
// other. It drives the public engine on a virtual clock and knows no rule of its
// own: what can be done next it asks the engine, what a command must carry it
// reads in the procedure, and a refusal is an answer like any other.
//
// Each case has a life: a script, told in order, that sleeps between acts. The
// usual one is honest and in time. In some cases somebody plays a conduct: a deed
// that an indicator looks for, or its honest twin, which only looks like it. Both
// are noted by who does them, never by a detector ([City.Labels]), and [Judge] holds
// what the engine found against them. Thresholds of the indicators are read only to
// cross them by a margin.
//
// What shows in many cases only, the habit of an office, is played in districts of its
// own ([Offices]). A label is in doubt where it is close to a limit, or where a day that
// was declared closed afterwards decides: such a one counts neither way.
//
// Nothing in it knows a procedure by name, but for those of its own, in which
// everything can be done (world/). The same seed, files and engine give the same
// commands at the same instants; the engine needs a Random of the same kind for the
// same ids.
//
//	town, err := city.New(ctx, city.Config{Engine: eng, Indicators: standard, Rate: 20, Procedures: load, Seed: 1, From: monday, Weeks: 6}, files)
//	tally, err := town.Live(ctx)
//	verdict := city.Judge(standard.Cases(), town.Labels(), found)
package city
