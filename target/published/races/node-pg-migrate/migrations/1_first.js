const { key } = require('../race')

exports.up = (pgm) => pgm.sql(`INSERT INTO executions (key) VALUES ('${key.getStore()}')`)
