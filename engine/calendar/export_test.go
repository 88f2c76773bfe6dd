package calendar

// ParseSeason lets the tests parse a season.
var ParseSeason = parseSeason
