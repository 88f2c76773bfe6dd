// Package overview serves the pages on which leaders see how work is going: the Overview of districts and units, and
// the page of an officer.
package overview
