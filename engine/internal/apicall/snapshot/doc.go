// Package snapshot gives one API call its view of districts and cases, as of the time that the call asks about. The
// engine's commands and queries read through it. It does not check permissions.
//
// A [Source] is a store together with the services that read it. Each engine has one Source for the store as it is. A
// query derives its own Source over an in-memory overlay. The overlay adds work that is due but not recorded yet, such
// as expired timers, or hides what happened after the requested time.
//
// A [Scope] says who is calling, in which language, about which district and as of when. A [Snapshot] combines a Scope
// with its Source. It caches what the call has read, so that a response never mixes two states of a district.
//
// A case stays in the log of the district that opened it, even after that district is merged into another. A lineage is
// a district together with the districts that were merged into it.
package snapshot
