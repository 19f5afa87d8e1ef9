-- Each update of the web servers runs this first, so every statement must be safe to repeat.
CREATE TABLE IF NOT EXISTS orders (at timestamptz DEFAULT now());
