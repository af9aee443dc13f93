<?php

// BUG=find-first: the request looks for the key before it inserts the row.

declare(strict_types=1);

$key = $_SERVER['HTTP_IDEMPOTENCY_KEY'];
$db = new PDO('pgsql:');
$find = $db->prepare('SELECT id, cents FROM payments WHERE idempotency_key = ?');
$find->execute([$key]);
$payment = $find->fetch(PDO::FETCH_ASSOC);
if (!$payment) {
    $insert = $db->prepare('INSERT INTO payments (idempotency_key, cents) VALUES (?, ?) RETURNING id, cents');
    $insert->execute([$key, json_decode(file_get_contents('php://input'))->cents]);
    $payment = $insert->fetch(PDO::FETCH_ASSOC);
}
answer(201, $payment);
