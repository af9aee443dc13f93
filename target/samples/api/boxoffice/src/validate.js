const { invalid, notFound } = require('./errors');

const MAX_ID = 2 ** 31 - 1;
const MAX_CENTS = 10_000_000;

function text(value, field, min = 1, max = 200) {
  if (typeof value !== 'string' || value.trim().length < min || value.length > max || value.includes('\0')) {
    throw invalid(`${field} must be text of ${min} to ${max} characters`);
  }
  return value;
}

function integer(value, field, min = 1, max = MAX_ID) {
  if (!Number.isInteger(value) || value < min || value > max) {
    throw invalid(`${field} must be a whole number from ${min} to ${max}`);
  }
  return value;
}

const cents = (value, field, min = 1) => integer(value, field, min, MAX_CENTS);

function email(value) {
  if (!/^[^\s@]+@[^\s@]+$/.test(text(value, 'email'))) throw invalid('email must be an email address');
  return value.toLowerCase();
}

function date(value, field) {
  if (!/^\d{4}-\d\d-\d\dT/.test(text(value, field)) || Number.isNaN(Date.parse(value))) {
    throw invalid(`${field} must be an ISO 8601 date and time`);
  }
  return new Date(value);
}

function pathId(req) {
  if (!/^\d+$/.test(req.params.id) || Number(req.params.id) > MAX_ID) throw notFound('Resource');
  return Number(req.params.id);
}

module.exports = { text, integer, cents, email, date, pathId };
