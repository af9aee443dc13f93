class HttpError extends Error {
  constructor(status, code, message) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

const notFound = (what) => new HttpError(404, 'not_found', `${what} not found`);
const invalid = (message) => new HttpError(422, 'invalid_request', message);

function errorHandler(err, req, res, next) {
  if (res.headersSent) return next(err);
  if (err.status >= 400 && err.status < 500) {
    return res.status(err.status).json({ error: { code: err.code || 'bad_request', message: err.message } });
  }
  console.error(err);
  res.status(500).json({ error: { code: 'internal_error', message: 'Something went wrong' } });
}

module.exports = { HttpError, notFound, invalid, errorHandler };
