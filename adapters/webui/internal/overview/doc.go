// Package overview implements the web pages on which leaders monitor workload and punctuality: the overview of one or
// several districts, and the page of an officer. The figures come from package report, and link to the lists of cases
// that they count.
//
// Package webui routes requests to the handlers. Package casework calls [HeadedUnits] to show unit heads their own
// units.
package overview
