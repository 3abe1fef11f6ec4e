-- An alert that was over when its readings arrived. It was never sent to streams or machines.
ALTER TABLE alerts ADD COLUMN past boolean NOT NULL DEFAULT false;
