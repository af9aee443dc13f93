openapi: 3.0.3
info:
  title: Boxoffice API
  version: 1.0.0
servers:
  - url: http://127.0.0.1:3000
security:
  - bearer: []
paths:
  /health:
    get:
      summary: Check the service and its database
      security: []
      responses:
        '200': { description: Healthy }
  /auth/signup:
    post:
      summary: Create an account and its wallet
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [email, name, password]
              properties:
                email: { type: string, format: email }
                name: { type: string }
                password: { type: string, minLength: 8 }
      responses:
        '201': { description: The user and a token }
        '409': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /auth/login:
    post:
      summary: Start a new session
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [email, password]
              properties:
                email: { type: string, format: email }
                password: { type: string }
      responses:
        '200': { description: A token }
        '401': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /auth/session:
    delete:
      summary: Log out
      responses:
        '204': { description: Logged out }
        '401': { $ref: '#/components/responses/Error' }
  /me:
    get:
      summary: Show the current user
      responses:
        '200': { description: The user }
        '401': { $ref: '#/components/responses/Error' }
    patch:
      summary: Change the display name
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: { type: string }
      responses:
        '200': { description: The user }
        '401': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /wallet:
    get:
      summary: Show the balance
      responses:
        '200': { description: The balance }
        '401': { $ref: '#/components/responses/Error' }
  /wallet/entries:
    get:
      summary: List the latest ledger entries
      responses:
        '200': { description: The entries }
        '401': { $ref: '#/components/responses/Error' }
  /wallet/transfers:
    post:
      summary: Send money to another user
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to_user_id, amount_cents]
              properties:
                to_user_id: { type: integer }
                amount_cents: { type: integer, minimum: 1, maximum: 10000000 }
      responses:
        '201': { description: The transfer }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /wallet/withdrawals:
    post:
      summary: Withdraw to a bank account
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [amount_cents, iban]
              properties:
                amount_cents: { type: integer, minimum: 1, maximum: 10000000 }
                iban: { type: string, minLength: 15, maxLength: 34 }
      responses:
        '201': { description: The withdrawal }
        '401': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /events:
    get:
      summary: List published events
      security: []
      responses:
        '200': { description: The events }
    post:
      summary: Create a draft event
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [title, starts_at, price_cents, capacity]
              properties:
                title: { type: string }
                starts_at: { type: string, format: date-time }
                price_cents: { type: integer, minimum: 0, maximum: 10000000 }
                capacity: { type: integer, minimum: 1, maximum: 100000 }
      responses:
        '201': { description: The event }
        '401': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /events/{id}:
    parameters:
      - $ref: '#/components/parameters/Id'
    get:
      summary: Show a published event
      security: []
      responses:
        '200': { description: The event }
        '404': { $ref: '#/components/responses/Error' }
    patch:
      summary: Edit an event (organizer only)
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties:
                title: { type: string }
                starts_at: { type: string, format: date-time }
                price_cents: { type: integer, minimum: 0, maximum: 10000000 }
                capacity: { type: integer, minimum: 1, maximum: 100000 }
      responses:
        '200': { description: The event }
        '401': { $ref: '#/components/responses/Error' }
        '403': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /events/{id}/publish:
    parameters:
      - $ref: '#/components/parameters/Id'
    post:
      summary: Put an event on sale (organizer only)
      responses:
        '200': { description: The event }
        '401': { $ref: '#/components/responses/Error' }
        '403': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
  /events/{id}/tickets:
    parameters:
      - $ref: '#/components/parameters/Id'
    post:
      summary: Buy one ticket from the wallet
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              properties:
                attendee_name: { type: string }
      responses:
        '201': { description: The ticket }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '409': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /events/{id}/comments:
    parameters:
      - $ref: '#/components/parameters/Id'
    get:
      summary: List the latest comments
      security: []
      responses:
        '200': { description: The comments }
    post:
      summary: Add a comment
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [body]
              properties:
                body: { type: string, maxLength: 2000 }
      responses:
        '201': { description: The comment }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /comments/{id}:
    parameters:
      - $ref: '#/components/parameters/Id'
    delete:
      summary: Delete your own comment
      responses:
        '204': { description: Deleted }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
  /tickets:
    get:
      summary: List your tickets
      responses:
        '200': { description: The tickets }
        '401': { $ref: '#/components/responses/Error' }
  /tickets/{id}/attendee:
    parameters:
      - $ref: '#/components/parameters/Id'
    put:
      summary: Change the name on your ticket
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: { type: string }
      responses:
        '200': { description: The ticket }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '409': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
  /tickets/{id}/cancel:
    parameters:
      - $ref: '#/components/parameters/Id'
    post:
      summary: Cancel your unused ticket for a refund
      responses:
        '200': { description: The ticket }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '409': { $ref: '#/components/responses/Error' }
  /tickets/{id}/check-in:
    parameters:
      - $ref: '#/components/parameters/Id'
    post:
      summary: Admit a ticket and pay the organizer (organizer only)
      responses:
        '200': { description: The ticket }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '409': { $ref: '#/components/responses/Error' }
  /webhooks/payments:
    post:
      summary: Receive an event from the payment provider
      security: []
      parameters:
        - $ref: '#/components/parameters/Signature'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id, type, data]
              properties:
                id: { type: string }
                type: { type: string, example: payment.succeeded }
                data:
                  type: object
                  properties:
                    user_id: { type: integer }
                    amount_cents: { type: integer, minimum: 1, maximum: 10000000 }
      responses:
        '200': { description: Received }
        '401': { $ref: '#/components/responses/Error' }
        '404': { $ref: '#/components/responses/Error' }
        '422': { $ref: '#/components/responses/Error' }
components:
  securitySchemes:
    bearer: { type: http, scheme: bearer }
  parameters:
    Id: { name: id, in: path, required: true, schema: { type: integer } }
    IdempotencyKey: { name: Idempotency-Key, in: header, required: true, schema: { type: string, maxLength: 255 } }
    Signature:
      name: X-Signature
      in: header
      required: true
      description: The text "sha256=" followed by the hex HMAC-SHA256 of the raw body.
      schema: { type: string }
  responses:
    Error:
      description: The request was refused
      content:
        application/json:
          schema:
            type: object
            properties:
              error:
                type: object
                properties:
                  code: { type: string }
                  message: { type: string }
