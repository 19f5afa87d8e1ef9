CREATE TABLE IF NOT EXISTS orders (at timestamptz DEFAULT now());
