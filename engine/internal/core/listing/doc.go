// Package listing lists and searches cases for one caller: by filters, by text, and as the work of an officer.
//
// A list is read through the summaries in the store, and loads a case only when it is about to be returned. A page
// therefore costs the same however many cases a district has. The cases whose summaries are out of date are loaded up
// front and merged in, so no list depends on whether the background work has caught up.
//
// A list covers only the districts whose cases the caller may list, and omits the cases that are hidden from them.
package listing
